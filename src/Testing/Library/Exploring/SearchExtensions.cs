using MiniKube.Testing.Evidence;
using MiniKube.Testing.Exploring;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing;

/// <summary>Starts a search from a <see cref="TestCluster"/>.</summary>
public static class SearchExtensions
{
    /// <summary>Searches for the bugs of an operator. Runs a scenario without faults and records the operator's writes, then repeats it
    /// with a fault at each point, and reports the runs that end differently.</summary>
    /// <param name="cluster">Each run has a fresh cluster, with the options of this one and with what has been applied to it. This cluster
    /// is not changed.</param>
    /// <param name="testOperator">Starts the operator.</param>
    /// <param name="scenario">What a user does, such as creating an object, waiting for it and deleting it. It gets the cluster of the
    /// run and must use only that. It is called for several runs at once.</param>
    /// <param name="options">The operator's user, a check, what to ignore, and how long to wait.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>The findings. Call <see cref="ExploreResult.ThrowIfFound"/> to fail the test if there are any.</returns>
    /// <exception cref="TestClusterException">Without faults, the scenario fails or makes other objects each time, or the operator does not
    /// start or never writes. Or no fault has fired.</exception>
    public static Task<ExploreResult> ExploreAsync(this TestCluster cluster, TestOperator testOperator,
        Func<TestCluster, CancellationToken, Task> scenario, ExploreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(testOperator);
        ArgumentNullException.ThrowIfNull(scenario);
        options ??= new ExploreOptions();
        var subject = new SearchSubject(cluster, testOperator, scenario);
        var search = new Search(subject, options, new SearchListener { Notice = options.Log }, new SecretValues());

        // The search and the user's delegates run without the synchronization context of the test.
        return Task.Run(() => RunAsync(search, cancellationToken), cancellationToken);
    }

    private static async Task<ExploreResult> RunAsync(Search search, CancellationToken cancellationToken)
    {
        try
        {
            return await search.RunAsync(cancellationToken);
        }
        catch (SearchException e)
        {
            throw new TestClusterException(e.Message);
        }
    }
}
