namespace MiniKube.Testing.Clusters;

/// <summary>What a scenario can ask of the run that it is part of. Each wait throws a <see cref="TimeoutException"/> if the cluster does
/// not come to rest.</summary>
internal interface ISearchRun
{
    /// <summary>Replaces the cluster's own wait, because events that a fault holds back must not look like rest.</summary>
    Task WaitForRestAsync(TimeSpan quietPeriod, TimeSpan timeout, CancellationToken cancellationToken);

    /// <inheritdoc cref="TestCluster.WaitBetweenStepsAsync"/>
    Task WaitBetweenStepsAsync(CancellationToken cancellationToken);

    /// <summary>Stops the operator, starts its next release, and returns when that has done what it does at its start. The search then
    /// tries only crashes of the new release.</summary>
    Task UpgradeOperatorAsync(CancellationToken cancellationToken);

    /// <summary>Keeps a line of the scenario's output for the report.</summary>
    void AddOutput(string line);
}
