using System.Diagnostics;
using System.IO.Compression;
using System.Runtime.ExceptionServices;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Recognizes and decompresses gzip, zstd, xz and bzip2. The last two need the system's program of that name.</summary>
internal static class Compression
{
    /// <summary>The format of a file that begins with these bytes; null if it is not compressed.</summary>
    public static string? FormatOf(ReadOnlySpan<byte> head) => head switch
    {
        [0x1F, 0x8B, ..] => "gzip",
        [0x28, 0xB5, 0x2F, 0xFD, ..] => "zstd",
        [>= 0x50 and <= 0x5F, 0x2A, 0x4D, 0x18, ..] => "zstd", // a skippable frame, with which pzstd begins
        [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0x00, ..] => "xz",
        [0x42, 0x5A, 0x68, _, 0x31, 0x41, 0x59, ..] => "bzip2",
        _ => null,
    };

    /// <summary>Lets <paramref name="read"/> read the content. It must read to the end, where the checksum is.</summary>
    /// <exception cref="InvalidDataException">The input is cut off or damaged.</exception>
    public static void Decompress(string name, string format, Stream input, Action<Stream> read)
    {
        if (format is "xz" or "bzip2")
        {
            RunProgram(name, format, input, read);
            return;
        }

        using Stream content = format == "gzip"
            ? new GZipStream(new GzipInput(input), CompressionMode.Decompress)
            : new ZstandardStream(input, CompressionMode.Decompress, leaveOpen: true);
        read(content);
    }

    private static void RunProgram(string name, string format, Stream input, Action<Stream> read)
    {
        var program = Programs.Find(format) ?? throw new CommandException(
            $"{name} is compressed with {format}, which is not installed; install it, or unpack the file elsewhere and name the folder");
        using var process = Programs.Start(new ProcessStartInfo(program, ["-dc"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        var programInput = process.StandardInput.BaseStream;
        ExceptionDispatchInfo? inputFailure = null;
        var feeder = new Thread(() => inputFailure = Feed(input, programInput)) { IsBackground = true };
        feeder.Start();
        try
        {
            read(process.StandardOutput.BaseStream);
            var complaint = process.StandardError.ReadToEnd();
            process.WaitForExit();
            if (process.ExitCode != 0) throw new InvalidDataException(complaint.Trim().Split('\n')[0]);
            feeder.Join();
            inputFailure?.Throw();
        }
        finally
        {
            process.Kill();
        }
    }

    /// <summary>Returns its failure, because an exception would end the process from this thread.</summary>
    private static ExceptionDispatchInfo? Feed(Stream input, Stream programInput)
    {
        try
        {
            using (programInput) input.CopyTo(programInput);
            return null;
        }
        catch (Exception e)
        {
            return ExceptionDispatchInfo.Capture(e);
        }
    }

    /// <summary>Notices a file that is cut off, which GZipStream accepts in silence. It adds a byte that cannot begin another gzip
    /// file. After a whole file, GZipStream stops at that byte. In any other case it asks for more.</summary>
    /// <remarks>The runtime's switch UseStrictValidation would also apply to the kubelet's SPDY headers, which have no end.</remarks>
    private sealed class GzipInput(Stream inner) : DumpStream(inner)
    {
        private bool _hasEnded;

        public override int Read(Span<byte> buffer)
        {
            if (_hasEnded) throw new InvalidDataException("the compressed data ends too early");
            var length = base.Read(buffer);
            if (length > 0 || buffer.IsEmpty) return length;
            _hasEnded = true;
            buffer[0] = 0xFF;
            return 1;
        }
    }
}
