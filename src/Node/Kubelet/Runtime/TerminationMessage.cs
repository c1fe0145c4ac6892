using System.Text;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>The termination message of a container: the file it may write, or the end of its log, cut to size.</summary>
public static class TerminationMessage
{
    public const int MaxBytes = 4096;
    public const int MaxLogBytes = 2048;
    public const int MaxLogLines = 80;

    // Room for so many lines, each with its time and stream.
    private const int LogTailBytes = 16 * 1024;

    public static string Read(Cri.ContainerStatus status)
    {
        var message = ReadFile(status.Labels.GetValueOrDefault(RuntimeLabels.TerminationMessageFile));
        var wantsLog = status.Annotations.GetValueOrDefault(RuntimeLabels.TerminationMessagePolicy) == "FallbackToLogsOnError";
        if (message.Length == 0 && wantsLog && status.ExitCode != 0) message = ReadLog(status.LogPath);
        return message.Length > 0 ? message : status.Message;
    }

    private static string ReadFile(string? path) => ReadEnd(path, MaxBytes);

    private static string ReadLog(string path)
    {
        var lines = ReadEnd(path, LogTailBytes).TrimEnd('\n').Split('\n').TakeLast(MaxLogLines);
        var message = string.Join('\n', lines.Select(line => line.Split(' ', 4) is [_, _, _, var text] ? text : line));
        return message.Length <= MaxLogBytes ? message : message[^MaxLogBytes..];
    }

    // A container writes what it likes: what cannot be read says nothing, and never holds up its pod.
    private static string ReadEnd(string? path, int size)
    {
        if (string.IsNullOrEmpty(path)) return "";
        try
        {
            using var file = ContainerFile.OpenRead(path);
            file.Position = Math.Max(0, file.Length - size);
            var buffer = new byte[size];
            return Encoding.UTF8.GetString(buffer, 0, file.ReadAtLeast(buffer, size, throwOnEndOfStream: false));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
