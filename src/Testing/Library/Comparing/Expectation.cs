namespace MiniKube.Testing.Comparing;

/// <summary>The state that runs without faults have at one place of the scenario, and the fields in which they differ there.</summary>
internal sealed record Expectation(State State)
{
    public IReadOnlySet<NoisyField> Noise { get; private init; } = new HashSet<NoisyField>();

    /// <summary>The fields whose first value has been replaced in a run without faults. See <see cref="KeptValues"/>.</summary>
    public IReadOnlySet<NoisyField> Rewritten { get; private init; } = KeptValues.RewrittenIn(State).ToHashSet();

    /// <summary>What a run without faults has come to after the <see cref="ExploreOptions.Horizon"/>. It is right too.</summary>
    public State? Later { get; init; }

    /// <summary>Whether a run without faults is to wait here, to learn <see cref="Later"/>.</summary>
    public bool IsDoubted { get; private init; }

    public Expectation DoubtedBy(IEnumerable<State?> states) => this with { IsDoubted = states.Any(s => DifferencesOf(s) is not []) };

    /// <param name="other">The state of another run without faults.</param>
    public Expectation Learn(State other) => this with
    {
        Noise = Noise.Union(other.FieldsThatDiffer(State)).ToHashSet(),
        Rewritten = Rewritten.Union(KeptValues.RewrittenIn(other)).ToHashSet(),
    };

    /// <summary>Also leaves out the objects that the two states do not have equally often.</summary>
    public Expectation Tolerate(State other) => Without(other.ObjectsThatDiffer(State)).Learn(other);

    public Expectation Without(IEnumerable<NoisyField> fields) => this with { Noise = Noise.Union(fields).ToHashSet() };

    public List<Difference> DifferencesOf(State? state)
    {
        if (state is null) return [];
        var isLikeLater = Later is not null && state.DifferencesFrom(Later, Noise) is [];
        return [.. isLikeLater ? [] : state.DifferencesFrom(State, Noise), .. KeptValues.LostByFault(state, this)];
    }
}
