using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>What one evaluation works on. Frames are used again, one evaluation after the other.</summary>
internal sealed class Frame(int slots, PatternSet patterns, bool isKubernetes)
{
    private readonly CelValue[] _locals = new CelValue[slots];
    private CelValue[] _inputs = [];

    public CelBudget Budget { get; } = new() { Patterns = patterns, IsKubernetes = isKubernetes };

    public ref CelValue Local(int slot) => ref _locals[slot];

    public ref readonly CelValue Input(int index) => ref _inputs[index];

    public void Begin(CelValue[] inputs, long limit, long spendLimit, CancellationToken cancellationToken)
    {
        _inputs = inputs;
        Budget.Reset(limit, spendLimit);
        Budget.Cancellation = cancellationToken;
    }

    /// <summary>Lets go of all values.</summary>
    public void End()
    {
        _inputs = [];
        Budget.Cancellation = default;
        Array.Clear(_locals);
    }
}
