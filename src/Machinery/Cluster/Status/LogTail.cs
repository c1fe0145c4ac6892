using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Status;

/// <summary>Reads the end of a log file, and follows it.</summary>
public static partial class LogTail
{
    /// <summary>The last lines, indented.</summary>
    public static string Of(string file, int lines) =>
        RegularFiles.ReadEnd(RegularFiles.FollowOnce(file)) is { } end
            ? string.Join('\n', end.TrimEnd('\n').Split('\n').TakeLast(lines).Select(l => "  " + Plain(l)))
            : $"  ({file} does not exist)";

    /// <summary>
    /// The last message without klog's header, or null if there is none. Indented lines belong to the message above them.
    /// </summary>
    public static string? LastMessage(string file)
    {
        var last = RegularFiles.ReadEnd(RegularFiles.FollowOnce(file))?.Split('\n')
            .LastOrDefault(l => l.Length > 0 && !char.IsWhiteSpace(l[0]));
        return last is null ? null : KlogHeader().Replace(last, "");
    }

    /// <param name="lines">How many of the last lines to copy; null copies all.</param>
    /// <param name="follow">Continue with the lines that are added, until cancelled.</param>
    public static async Task CopyAsync(string file, int? lines, bool follow, TextWriter output, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(
            RegularFiles.OpenRead(RegularFiles.FollowOnce(file)) ?? throw new ClusterException($"{file} does not exist"));
        var kept = new Queue<string>();
        while (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
        {
            if (lines is not { } most)
            {
                await output.WriteLineAsync(Plain(line)).ConfigureAwait(false);
                continue;
            }

            kept.Enqueue(line);
            if (kept.Count > most) kept.Dequeue();
        }

        foreach (var line in kept) await output.WriteLineAsync(Plain(line)).ConfigureAwait(false);
        while (follow)
        {
            if (reader.BaseStream.Length < reader.BaseStream.Position) reader.BaseStream.Position = 0; // the log has been emptied
            while (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
                await output.WriteLineAsync(Plain(line)).ConfigureAwait(false);
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Without the time and the stream that a container runtime writes before each line.</summary>
    private static string Plain(string line) => RuntimeHeader().Replace(line, "");

    [GeneratedRegex(@"^\d{4}-\S+ std(out|err) [FP] ")]
    private static partial Regex RuntimeHeader();

    [GeneratedRegex(@"^[IWEF]\d{4} \S+ +\d+ \S+\] ")]
    private static partial Regex KlogHeader();
}
