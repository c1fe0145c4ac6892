using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>An update of one object, as a function of the old object.</summary>
public sealed record UpdateRequest
{
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    /// <summary>
    /// Makes the new object from a copy of the old one, which is null if there is none and <see cref="MayCreate"/>. Runs again if the
    /// object was changed meanwhile.
    /// </summary>
    public required Func<ApiObject?, ValueTask<ApiObject>> Change { get; init; }

    /// <summary>An object that does not exist is created.</summary>
    public bool MayCreate { get; init; }

    /// <summary>
    /// The new object comes from the old one (patch, server's own update), so its resourceVersion is a precondition only if the change set
    /// it.
    /// </summary>
    public bool KeepsVersion { get; init; }

    /// <summary>The change maintains managedFields itself (apply, scale).</summary>
    public bool ManagesFields { get; init; }

    /// <summary>Writes the change as it is, without the strategy's preparation. For the server's own writes.</summary>
    public bool Raw { get; init; }
}

/// <param name="Created">There was no such object before.</param>
public readonly record struct UpdateResult(ApiObject Object, bool Created);
