using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>Decides when an owner may create an object. The controller reports what became of the earlier ones. Thread-safe.</summary>
public interface ICreationPolicy
{
    /// <summary>Why objects for the node or, without a node, all objects have to wait. Null if they do not.</summary>
    string? ReasonToWait(IKubeObject owner, string? node);

    /// <summary>Call it before creating an object.</summary>
    /// <exception cref="StatusException">The owner has to wait.</exception>
    void RequireElapsed(IKubeObject owner, string? node = null);

    void Created(IKubeObject owner, IKubeObject o);

    /// <summary>The owner's selector no longer matches this object.</summary>
    void Released(IKubeObject owner, IKubeObject o);

    /// <summary>An object did not turn out as requested, so it has to be created again.</summary>
    /// <param name="node">The node that it was meant for, if any.</param>
    void Failed(IKubeObject owner, string problem, string? node = null);

    /// <summary>The owner was deleted.</summary>
    void Forget(IKubeObject owner);
}

/// <summary>Missing objects are created at once, as in Kubernetes.</summary>
internal sealed class ImmediateCreation : ICreationPolicy
{
    public string? ReasonToWait(IKubeObject owner, string? node) => null;

    public void RequireElapsed(IKubeObject owner, string? node = null) { }

    public void Created(IKubeObject owner, IKubeObject o) { }

    public void Released(IKubeObject owner, IKubeObject o) { }

    public void Failed(IKubeObject owner, string problem, string? node = null) { }

    public void Forget(IKubeObject owner) { }
}
