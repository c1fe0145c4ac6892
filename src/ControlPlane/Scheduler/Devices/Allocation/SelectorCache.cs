using System.Collections.Concurrent;
using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Devices;

namespace MiniKube.ControlPlane.Scheduler.Devices.Allocation;

/// <summary>Compiles each expression once, and starts over when it is full. Thread-safe.</summary>
internal sealed class SelectorCache
{
    private const int MaxSelectors = 256;

    private readonly ConcurrentDictionary<string, CompiledSelector> _selectors = new();

    public CompiledSelector Get(string expression)
    {
        if (_selectors.TryGetValue(expression, out var known)) return known;
        if (_selectors.Count >= MaxSelectors) _selectors.Clear();
        return _selectors.GetOrAdd(expression, new CompiledSelector(expression));
    }
}

/// <summary>A CEL selector. One that does not compile yields an error for every device.</summary>
internal sealed class CompiledSelector(string expression)
{
    private readonly CelCompilation _compilation = DeviceSelection.Compile(expression);
    private readonly SelectorResult _match = new(expression, true);
    private readonly SelectorResult _mismatch = new(expression, false);

    public string Expression => _match.Expression;

    public SelectorResult Evaluate(string driver, Device device)
    {
        if (!_compilation.IsSuccess) return _mismatch with { Error = $"CEL compile error: {_compilation.Message}" };
        var value = DeviceSelection.Evaluate(_compilation.Program, driver, device);
        if (value.IsError) return _mismatch with { Error = $"CEL runtime error: {value.Error}{HintFor($"{value.Error}")}" };
        return value.IsTrue ? _match : _mismatch;
    }

    private static string HintFor(string error) => error.Contains("no such key:", StringComparison.Ordinal)
        ? ". consider using CEL optional chaining (.? followed by orValue()) or guarding the check with has() for optional fields"
        : "";
}

internal sealed record SelectorResult(string Expression, bool IsMatch, string? Error = null);
