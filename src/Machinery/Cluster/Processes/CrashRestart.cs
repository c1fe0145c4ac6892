using System.Globalization;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Restarts a process that ended by itself, after a delay that doubles while it keeps failing. The shell that started the process
/// waits for its end and then calls <c>mk ended</c>, so nothing of <c>mk</c> is resident for this.</summary>
public sealed class CrashRestart(ClusterProcess process, TimeProvider time)
{
    private const int SignalBase = 128;
    private const int LongestReason = 200;
    private const string Killed = "killed by SIGKILL";
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>A process that ran for this long has recovered: its next failure counts as the first.</summary>
    private static readonly TimeSpan RecoveredAfter = TimeSpan.FromMinutes(1);

    /// <param name="pid">The pid of the process that ended. If another has taken its place, nothing is done.</param>
    /// <returns>Whether it was restarted.</returns>
    public async Task<bool> RunAsync(int pid, int exitCode, CancellationToken cancellationToken)
    {
        if (await process.RecordFailureAsync(pid, r => Failed(r, exitCode), cancellationToken).ConfigureAwait(false) is not { } record)
            return false;
        await Task.Delay(record.Pause, time, cancellationToken).ConfigureAwait(false);
        return await process.RestartAsync(record, cancellationToken).ConfigureAwait(false);
    }

    private ProcessRecord Failed(ProcessRecord record, int exitCode)
    {
        var failsAgain = record.Pause > TimeSpan.Zero && time.GetUtcNow() - record.StartedAt < RecoveredAfter;
        var pause = failsAgain ? record.Pause * 2 : FirstPause;
        return record with { Failure = Reason(exitCode, process.Spec.LogFile), Pause = pause < LongestPause ? pause : LongestPause };
    }

    /// <summary>The exit code and the last message of the log, which gives the reason. A killed process had no time to write one.</summary>
    private static string Reason(int exitCode, string logFile) => Reason(
        exitCode == SignalBase + (int)Signal.Kill ? Killed : string.Create(CultureInfo.InvariantCulture, $"exit code {exitCode}"), logFile);

    /// <param name="end">The exit code or the signal, in words.</param>
    internal static string Reason(string end, string logFile)
    {
        if (end == Killed || ProcessLog.LastMessage(logFile) is not { Length: > 0 } message) return end;
        return $"{end}: {(message.Length <= LongestReason ? message : message[..LongestReason] + "…")}";
    }
}
