using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Ownership;

[Obsolete("Use IControllerPolicy.NewCreationPolicy of ControllerContext.Policy.")]
public sealed class CreationBackoff(TimeProvider time, TimeSpan? longest = null)
{
    private readonly Protections.CreationBackoff _backoff = new(time, longest);

    public void Released(IKubeObject owner, IKubeObject o) => _backoff.Released(owner, o);

    public void Failed(IKubeObject owner, string problem, string? node = null) => _backoff.Failed(owner, problem, node);

    public void RequireElapsed(IKubeObject owner, string? node = null) => _backoff.RequireElapsed(owner, node);

    public string? ReasonToWait(IKubeObject owner, string? node) => _backoff.ReasonToWait(owner, node);

    public void Created(IKubeObject owner, IKubeObject o) => _backoff.Created(owner, o);

    public void Forget(IKubeObject owner) => _backoff.Forget(owner);
}
