using System.Globalization;

namespace MiniKube.Testing.Runs;

/// <summary>Tells from Linux's <c>/proc</c> whether a program is at work. On other systems, none ever is.</summary>
internal static class ProcessActivity
{
    /// <summary>A thread that only serves a timer is not runnable in so many samples in a row.</summary>
    private const int Samples = 3;

    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether the process or one of its descendants runs, or waits for a processor or the disk.</summary>
    public static async Task<bool> IsComputingAsync(int? processId, CancellationToken cancellationToken)
    {
        for (var sample = 1; IsRunnable(processId); sample++)
        {
            if (sample == Samples) return true;
            await Task.Delay(SampleInterval, cancellationToken);
        }

        return false;
    }

    public static bool IsRunnable(int? processId) =>
        processId is { } id && OperatingSystem.IsLinux() && IsRunnable(id.ToString(CultureInfo.InvariantCulture));

    /// <returns>Nothing if the file is gone with its process.</returns>
    public static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static bool IsRunnable(string processId) => Array.Exists(ThreadsOf(processId), thread => StateOf(thread) is 'R' or 'D'
        || Array.Exists(Read($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries), IsRunnable));

    /// <summary>The state follows the name, which is in parentheses and may contain any character.</summary>
    private static char? StateOf(string thread) =>
        Read($"{thread}/stat") is var stat && stat.LastIndexOf(')') is >= 0 and var end && end + 2 < stat.Length ? stat[end + 2] : null;

    private static string[] ThreadsOf(string processId)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{processId}/task");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
