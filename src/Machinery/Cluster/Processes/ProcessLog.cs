using System.Text.RegularExpressions;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Reads what a process has logged last, for messages about its failure.</summary>
internal static partial class ProcessLog
{
    /// <summary>The last lines, indented.</summary>
    public static string Tail(string file, int lines) =>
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

    /// <summary>Without the time and the stream that a container runtime writes before each line.</summary>
    public static string Plain(string line) => RuntimeHeader().Replace(line, "");

    [GeneratedRegex(@"^\d{4}-\S+ std(out|err) [FP] ")]
    private static partial Regex RuntimeHeader();

    [GeneratedRegex(@"^[IWEF]\d{4} \S+ +\d+ \S+\] ")]
    private static partial Regex KlogHeader();
}
