namespace MiniKube.Machinery.Cluster.Status;

/// <summary>Something about this machine that <c>mk up</c> cannot mend.</summary>
/// <param name="IsFatal">Whether a cluster cannot work with it.</param>
/// <param name="Title">What is wrong.</param>
/// <param name="Why">What follows from it, as a sentence.</param>
/// <param name="Fix">The command that fixes it, or what to change.</param>
public sealed record MachineProblem(bool IsFatal, string Title, string Why, string Fix)
{
    /// <summary>Prints the warnings.</summary>
    /// <exception cref="ClusterException">Some are fatal. It lists all of these.</exception>
    internal static void Report(IReadOnlyList<MachineProblem> problems, Progress progress)
    {
        foreach (var warning in problems.Where(p => !p.IsFatal))
            progress.WarnOnce("machine", Installation.Hint($"{warning.Title}. {warning.Why} Fix: {warning.Fix}"));
        var fatal = string.Concat(problems.Where(p => p.IsFatal).Select(p => $"\n✗ {p.Title}\n    {p.Why}\n    fix: {p.Fix}"));
        if (fatal.Length > 0) throw new ClusterException("this machine cannot run the cluster:" + fatal);
    }
}
