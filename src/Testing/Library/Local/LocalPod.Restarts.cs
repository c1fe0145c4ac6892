using System.Diagnostics;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

internal sealed partial class LocalPod
{
    private const string AccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

    private static readonly TimeSpan MaxChangeWait = TimeSpan.FromSeconds(2), MaxFillWait = TimeSpan.FromSeconds(10);

    /// <summary>Like <see cref="RunAsync"/>, but starts the program again if its mounted files have changed since its start, or do so just
    /// after its end. Operators rely on that when they write their own certificate. Nothing is restarted after a signal.</summary>
    /// <param name="accompany">Runs beside each instance, and is cancelled when that ends.</param>
    public Task<int> RunWithRestartsAsync(Action<string> output, Func<CancellationToken, Task> accompany,
        CancellationToken cancellationToken)
    {
        SendAnswerOutputTo(output);
        var instances = RepeatAsync(output + _program.Output, accompany, cancellationToken);
        _instance = instances;
        return instances;
    }

    private static List<PodMount> Inputs(PodContainer container) =>
        [.. container.Mounts.Where(mount => !mount.IsScratch && mount.Path != AccountFolder)];

    private async Task<int> RepeatAsync(Action<string> output, Func<CancellationToken, Task> accompany, CancellationToken cancellationToken)
    {
        while (true)
        {
            var inputs = Inputs(Container);
            using var ended = new CancellationTokenSource();
            var running = RunInTurnAsync(output, cancellationToken);
            var companion = accompany(ended.Token);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ended.CancelAsync().ConfigureAwait(false);
            await companion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var code = await running.ConfigureAwait(false);
            WhyNotReady = "it has ended";
            if (await ChangedAsync(inputs, hasFailed: code != 0, cancellationToken).ConfigureAwait(false) is not { } changed) return code;
            Notice($"The program has ended, and starts again because {changed.Path} has changed.");
        }
    }

    /// <returns>The first of these mounts that changes in time, or null.</returns>
    private async Task<PodMount?> ChangedAsync(List<PodMount> before, bool hasFailed, CancellationToken cancellationToken)
    {
        var (clock, limit) = (Stopwatch.StartNew(), MaxChangeWait);
        var empty = hasFailed ? before.Find(mount => mount.Files.All(file => file.Content.Length == 0)) : null;
        while (before.Count > 0 && _lastSignal == default && !_end.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            var changed = before.Find(old => Container.Mounts.Any(now => now.Path == old.Path && !PodFolder.AreSame(old.Files, now.Files)));
            if (changed is not null || clock.Elapsed > limit) return changed;
            if (empty is not null && limit != MaxFillWait)
            {
                limit = MaxFillWait;
                Notice($"The program has failed while {empty.Path} is empty. Waiting {limit.Seconds} seconds for its files.");
            }

            await Task.Delay(MinProbeMilliseconds, CancellationToken.None).ConfigureAwait(false);
        }

        return null;
    }
}
