using MiniKube.Testing.Deciding;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Planning;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Runs;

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

    /// <exception cref="SearchException"><see cref="ExploreOptions.Setup"/> fails, or takes too long.</exception>
    /// <exception cref="TestClusterException">The same after it has worked in an earlier run, so that this run is repeated.</exception>
    public static async Task SetUpAsync(TestCluster cluster, Experiment experiment, CancellationToken cancellationToken)
    {
        var options = experiment.Options;
        if (options.Setup is not { } setup) return;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Timeout);
        var calling = CallAsync(setup, cluster, options, limit.Token);
        await ((Task)calling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        var problem = calling.IsCompletedSuccessfully ? await calling : Calling.TimeoutText(options);
        if (problem is null)
            return;

        var message = $"{options.Wording.Option(nameof(options.Setup))} fails: {problem}";
        throw experiment.Expected is null ? new SearchException(message) : new TestClusterException(message);
    }
}
