using MiniKube.Machinery.Api.Cel;
using MiniKube.Machinery.Api.Patterns;

namespace MiniKube.ControlPlane.ApiServer.Admission.Policies;

/// <summary>The limits that all expressions of a policy, or of a webhook configuration, share.</summary>
/// <param name="isStored">The object was accepted when it was written, so the limits do not apply. If they did, a lower limit would make
/// it refuse every request, or none.</param>
internal sealed class ExpressionLimits(bool isStored)
{
    private int _length;

    public PatternSet Patterns { get; } = new(isStored);

    /// <returns>False if the expressions are too long to be compiled.</returns>
    public bool TryAdd(string expression)
    {
        _length += expression.Length;
        return isStored || _length <= CelLimits.PolicyLength;
    }
}
