using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Requests;

public enum AdmissionOperation
{
    Create,
    Update,
    Delete,
    Connect,
}

/// <summary>Where policy changes or refuses a write. The registry calls it at two points of the request path.</summary>
public interface IAdmissionGate
{
    /// <summary>May change <paramref name="obj"/>; null on delete.</summary>
    ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken);

    ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken);
}

/// <summary>Admits everything: for the server's own writes.</summary>
public sealed class NoAdmission : IAdmissionGate
{
    public static NoAdmission Instance { get; } = new();

    public ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken) =>
            default;

    public ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken) =>
            default;
}
