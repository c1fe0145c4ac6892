using MiniKube.Testing.Evidence;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Inputs;

/// <summary>Who is told how a search is going. The delegates, and <see cref="ExploreOptions.Log"/>, are never called concurrently.
/// </summary>
internal sealed record SearchListener
{
    public Action<SearchProgress>? Progress { get; init; }

    /// <summary>Gets what the user should know at once, such as why only one operator runs at a time.</summary>
    public Action<string>? Notice { get; init; }

    /// <summary>Gets each run that passes.</summary>
    public Action<PassedRun>? Passed { get; init; }

    /// <summary>Null if nobody is to be told about long waits.</summary>
    public WaitNotices? Waits { get; init; }
}
