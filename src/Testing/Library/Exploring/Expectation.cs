namespace MiniKube.Testing.Exploring;

/// <summary>The state that runs without faults have at one place of the scenario, and the fields in which they differ there.</summary>
internal sealed record Expectation(State State)
{
    public IReadOnlySet<NoisyField> Noise { get; private init; } = new HashSet<NoisyField>();

    /// <param name="other">The state of another run without faults.</param>
    public Expectation Learn(State other) => this with { Noise = Noise.Union(other.FieldsThatDiffer(State)).ToHashSet() };

    /// <summary>Also leaves out the objects that the two states do not have equally often.</summary>
    public Expectation Tolerate(State other) =>
        (this with { Noise = Noise.Union(other.ObjectsThatDiffer(State)).ToHashSet() }).Learn(other);

    public List<string> DifferencesOf(State? state) => state?.DifferencesFrom(State, Noise) ?? [];
}
