using MiniKube.Testing.Exploring.Deciding;

namespace MiniKube.Testing.Exploring.Runs;

/// <summary>Runs code of the user, which may block or ignore its token.</summary>
internal static class UserCode
{
    /// <returns>How it has failed, or null.</returns>
    public static async Task<string?> CallAsync(Func<TestCluster, CancellationToken, Task> code, TestCluster cluster,
        ExploreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Run(() => code(cluster, cancellationToken), cancellationToken).WaitAsync(cancellationToken);
            return null;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return (options.Wording == Wording.CSharp ? $"{e.GetType().Name}: {e.Message}" : e.Message).ReplaceLineEndings("\n");
        }
    }

    /// <exception cref="TestClusterException"><see cref="ExploreOptions.Setup"/> fails, or takes too long. If it has worked in an
    /// earlier run, the error carries no run, so that this one is repeated.</exception>
    public static async Task SetUpAsync(TestCluster cluster, Experiment experiment, CancellationToken cancellationToken)
    {
        var (options, run) = (experiment.Options, experiment.Expected is null ? RunRecord.Empty : null);
        if (options.Setup is not { } setup) return;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Timeout);
        var calling = CallAsync(setup, cluster, options, limit.Token);
        await ((Task)calling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if ((calling.IsCompletedSuccessfully ? await calling : Calling.TimeoutText(options)) is { } problem)
            throw new TestClusterException($"{options.Wording.Option(nameof(options.Setup))} fails: {problem}") { Run = run };
    }
}
