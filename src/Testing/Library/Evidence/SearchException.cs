namespace MiniKube.Testing.Evidence;

/// <summary>A search cannot go on because of the operator or the scenario, so repeating the run would not help. Callers of the library
/// get it as a <see cref="TestClusterException"/>.</summary>
internal sealed class SearchException(string message, RunRecord? run = null) : Exception(message)
{
    /// <summary>The run that has shown the problem. It is empty if the run did not end.</summary>
    public RunRecord Run { get; } = run ?? RunRecord.Empty;
}
