using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Admission.Webhooks;

/// <summary>Whether the mutating plugins run a second time for a write, and which webhooks and policies are applied again then: those that
/// ask for it (IfNeeded), if the object has changed since they saw it.</summary>
internal sealed class Reinvocation
{
    private readonly HashSet<object> _called = [];
    private readonly HashSet<object> _repeated = [];
    private bool _isSecond;
    private bool _isNeeded;
    private byte[]? _lastOutput;

    /// <summary>0 or 1.</summary>
    public int Round => _isSecond ? 1 : 0;

    /// <summary>Begins the second pass, if there has to be one.</summary>
    public bool TryBegin()
    {
        if (_isSecond || !_isNeeded) return false;
        _isSecond = true;
        return true;
    }

    /// <summary>To be called before the first webhook or policy of a pass.</summary>
    public void Enter(ApiObject? obj)
    {
        if (_isSecond && _lastOutput is not null && obj?.HasSameContent(new ApiObject(_lastOutput)) == false) RepeatCalled();
    }

    /// <param name="step">A webhook or a policy.</param>
    public bool Includes(object step) => !_isSecond || _repeated.Contains(step);

    public void OnCalled(object step, bool isRepeatable, bool hasChanged)
    {
        if (hasChanged) RepeatCalled();
        if (isRepeatable) _called.Add(step);
    }

    /// <summary>To be called after the last webhook or policy of a pass.</summary>
    public void Leave(ApiObject? obj) => _lastOutput = _isNeeded ? obj?.Json : null;

    private void RepeatCalled()
    {
        _isNeeded = true;
        _repeated.UnionWith(_called);
        _called.Clear();
    }
}
