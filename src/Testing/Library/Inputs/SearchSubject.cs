namespace MiniKube.Testing.Inputs;

/// <summary>What a search tests.</summary>
/// <param name="Template">Each run has a copy of this cluster.</param>
internal sealed record SearchSubject(TestCluster Template, TestOperator Operator, Func<TestCluster, CancellationToken, Task> Scenario)
{
    /// <summary>The release to which the scenario upgrades the operator. Null without an upgrade.</summary>
    public TestOperator? NextOperator { get; init; }
}
