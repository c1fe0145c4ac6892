namespace MiniKube.Testing;

/// <summary>How a run has gone wrong.</summary>
public enum FindingKind
{
    /// <summary>It ended in another state than the run without faults, or it replaced a value that is otherwise written only once.
    /// </summary>
    DifferentState,

    /// <summary><see cref="ExploreOptions.Check"/> threw.</summary>
    CheckFailed,

    /// <summary>The scenario threw, or did not end.</summary>
    ScenarioFailed,

    /// <summary>The cluster never came to rest.</summary>
    NeverAtRest,

    /// <summary>An upgrade of the operator replaced or deleted objects, replaced values, changed pod templates, or had writes refused.
    /// Only <c>mk explore</c> tries upgrades.</summary>
    DisruptiveUpgrade,

    /// <summary>Runs without any fault ended with other objects, words or conditions than each other.</summary>
    Race,
}
