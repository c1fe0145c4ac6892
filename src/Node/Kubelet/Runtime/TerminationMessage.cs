using System.Text;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>The termination message of a container: the file it may write, or the end of its log, cut to size.</summary>
public static class TerminationMessage
{
    public const int MaxBytes = 4096;
    public const int MaxLogBytes = 2048;
    public const int MaxLogLines = 80;

    // Room for so many lines, each with its time and stream, and for the rest of the first, which the runtime limits to 16 KiB.
    private const int LogTailBytes = 32 * 1024;

    public static string Read(Cri.ContainerStatus status)
    {
        var bytes = ReadEnd(status.Labels.GetValueOrDefault(RuntimeLabels.TerminationMessageFile), MaxBytes);
        var wantsLog = status.Annotations.GetValueOrDefault(RuntimeLabels.TerminationMessagePolicy) == "FallbackToLogsOnError";
        if (bytes.Length == 0 && wantsLog && status.ExitCode != 0) bytes = ReadLog(status.LogPath);
        var message = Encoding.UTF8.GetString(bytes);
        return status.Message.Length > 0 && message.Length > 0 ? $"{status.Message}: {message}" : status.Message + message;
    }

    private static byte[] ReadLog(string path)
    {
        var tail = ReadEnd(path, LogTailBytes).AsMemory();
        var lines = new List<ReadOnlyMemory<byte>>();
        while (tail.Span.IndexOf((byte)'\n') is >= 0 and var end)
        {
            var raw = tail[..(end + 1)];
            lines.Add(LogLine.Parse(raw)?.Text ?? raw);
            tail = tail[raw.Length..];
        }
        return [.. lines.TakeLast(MaxLogLines).SelectMany(line => line.ToArray()).TakeLast(MaxLogBytes)];
    }

    // A container writes what it likes: what cannot be read says nothing, and never holds up its pod.
    private static byte[] ReadEnd(string? path, int size)
    {
        if (string.IsNullOrEmpty(path)) return [];
        try
        {
            using var file = ContainerFile.OpenRead(path);
            file.Position = Math.Max(0, file.Length - size);
            var buffer = new byte[size];
            return buffer[..file.ReadAtLeast(buffer, size, throwOnEndOfStream: false)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
