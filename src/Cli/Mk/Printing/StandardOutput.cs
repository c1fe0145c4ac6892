using System.Runtime.InteropServices;

namespace MiniKube.Cli.Mk.Printing;

/// <summary>Output for streams that may never end. .NET ignores writes to a closed pipe, so <c>mk logs -f | head</c> would hang.</summary>
internal static partial class StandardOutput
{
    private const short PollError = 8;

    private static readonly Stream Output = Console.OpenStandardOutput();

    /// <exception cref="OutputClosedException">Nobody reads the output any more.</exception>
    public static ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var file = new PolledFile(Descriptor: 1, Wanted: 0, Found: 0);
        if (!bytes.IsEmpty && Poll(ref file, 1, 0) == 1 && (file.Found & PollError) != 0) throw new OutputClosedException();
        return Output.WriteAsync(bytes, cancellationToken);
    }

    /// <inheritdoc cref="WriteAsync"/>
    public static async Task CopyAsync(Stream from, CancellationToken cancellationToken)
    {
        var buffer = new byte[64 * 1024];
        while (await from.ReadAsync(buffer, cancellationToken) is var read and > 0)
            await WriteAsync(buffer.AsMemory(0, read), cancellationToken);
    }

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PolledFile file, nuint count, int milliseconds);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PolledFile(int Descriptor, short Wanted, short Found);
}

/// <summary>The pipe of the standard output has no reader.</summary>
internal sealed class OutputClosedException : Exception;
