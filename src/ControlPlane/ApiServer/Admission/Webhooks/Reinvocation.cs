using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>Whether the mutating plugins run a second time for a write, and which webhooks and policies are applied again then: those that
/// ask for it (IfNeeded), if the object has changed since they saw it. If these change it again, the built-in plugins run a third time,
/// so that no change escapes them.</summary>
internal sealed class Reinvocation
{
    private readonly HashSet<object> _called = [];
    private readonly HashSet<object> _repeated = [];
    private int? _lastChange;
    private byte[]? _lastOutput;

    /// <summary>The number of the current pass, from 0.</summary>
    public int Round { get; private set; }

    /// <summary>Begins another pass, if there has to be one.</summary>
    public bool TryBegin()
    {
        if (_lastChange != Round) return false;
        Round++;
        return true;
    }

    /// <summary>To be called before the first webhook or policy of a pass.</summary>
    public void Enter(ApiObject? obj)
    {
        if (Round == 1 && _lastOutput is not null && obj?.HasSameContent(new ApiObject(_lastOutput)) == false) RepeatCalled();
    }

    /// <param name="step">A webhook or a policy.</param>
    public bool Includes(object step) => Round == 0 || (Round == 1 && _repeated.Contains(step));

    public void OnCalled(object step, bool isRepeatable, bool hasChanged)
    {
        if (hasChanged)
        {
            _lastChange = Round;
            RepeatCalled();
        }

        if (isRepeatable) _called.Add(step);
    }

    /// <summary>To be called after the last webhook or policy of a pass.</summary>
    public void Leave(ApiObject? obj) => _lastOutput = _lastChange is not null ? obj?.Json : null;

    private void RepeatCalled()
    {
        _repeated.UnionWith(_called);
        _called.Clear();
    }
}
