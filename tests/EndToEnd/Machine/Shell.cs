using System.Diagnostics;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>Runs shell scripts with the real programs, and waits for conditions.</summary>
public static class Shell
{
    /// <summary>After this time a script or a wait has failed. Normally they need only a fraction of it.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(6);

    /// <summary>The same for scripts that build images.</summary>
    public static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(15);

    /// <summary>The longest pause between two quick checks, each of which may start programs.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    /// <summary>A check that takes long, such as <c>mk doctor</c>, is followed by a pause of twice that time, up to this limit. Otherwise
    /// it would take the processors from what it waits for.</summary>
    private static readonly TimeSpan MaxPauseAfterSlowCheck = TimeSpan.FromSeconds(6);

    public static async Task<ToolResult> RunAsync(string script, IReadOnlyDictionary<string, string>? environment = null,
        TimeSpan? timeout = null, string? input = null)
    {
        using var limit = new CancellationTokenSource(timeout ?? Timeout);
        try
        {
            return await Tool.RunAsync("/bin/sh", ["-c", script], input, environment?.Select(e => (e.Key, e.Value)), limit.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"`{script}` hangs");
        }
    }

    /// <summary>Waits until the condition holds. If it does not, the failure message contains what was last seen.</summary>
    public static async Task UntilAsync(string condition, Func<Task<(bool Holds, string Seen)>> ask, TimeSpan? timeout = null)
    {
        var begin = Stopwatch.GetTimestamp();
        for (var pause = TimeSpan.FromMilliseconds(200); ; pause = pause * 1.3 < LongestPause ? pause * 1.3 : LongestPause)
        {
            var asked = Stopwatch.GetTimestamp();
            var (holds, seen) = await ask();
            if (holds) return;
            if (Stopwatch.GetElapsedTime(begin) > (timeout ?? Timeout)) Assert.Fail($"never: {condition}; last seen:\n{seen}");
            var twice = 2 * Stopwatch.GetElapsedTime(asked);
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(twice.Ticks, pause.Ticks, MaxPauseAfterSlowCheck.Ticks)));
        }
    }

    public static ToolResult MustSucceed(this ToolResult result)
    {
        Assert.True(result.ExitCode == 0, $"`{result.Command}` failed with exit code {result.ExitCode}\n{result.Output}\n{result.Error}");
        return result;
    }

    public static ToolResult MustFail(this ToolResult result)
    {
        Assert.True(result.ExitCode != 0, $"`{result.Command}` should have failed\n{result.Output}\n{result.Error}");
        return result;
    }

    public static ToolResult MustSay(this ToolResult result, string text)
    {
        Assert.True((result.Output + result.Error).Contains(text, StringComparison.Ordinal),
            $"`{result.Command}` ({result.ExitCode}) does not say \"{text}\":\n{result.Output}\n{result.Error}");
        return result;
    }
}
