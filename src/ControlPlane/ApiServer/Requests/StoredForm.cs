using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>Converts between the served form of a kind and the form in which it is stored. Both functions own their argument
/// and may return it changed; they must round-trip.</summary>
public sealed record StoredForm(string StoragePrefix, Func<JsonObject, JsonObject> ToStored, Func<JsonObject, JsonObject> FromStored)
{
    /// <summary>The conversion webhook, or null if versions are converted without one. With a webhook, the two functions do not convert
    /// objects, and caches keep the stored version. See <c>VersionConversion</c>.</summary>
    public IVersionConverter? Converter { get; init; }

    /// <summary>With a webhook: prunes an object that it has converted. As in Kubernetes, the object gets no defaults.</summary>
    public Func<JsonObject, JsonObject> FromConverted { get; init; } = static obj => obj;

    /// <summary>The apiVersion in which objects are written. Null if it is that of the resource, and cannot change.</summary>
    public string? Version { get; init; }

    /// <summary>With a webhook: the apiVersions in which objects can be read.</summary>
    public IReadOnlyList<string> ServedVersions { get; init; } = [];

    /// <summary>With a webhook: the schema of an apiVersion, or null if the resource has no such version.</summary>
    public Func<string, SchemaNode?> SchemaOf { get; init; } = static _ => null;
}

/// <summary>Converts objects between the versions of their resource.</summary>
public interface IVersionConverter
{
    /// <summary>The version in which objects are stored: <c>example.com/v1</c>.</summary>
    string StoredVersion { get; }

    /// <summary>Whether the reads of a namespace take turns.</summary>
    bool TakesTurns => true;

    /// <returns>All objects in the given version, in the same order.</returns>
    /// <exception cref="Machinery.Api.Errors.StatusException">500: the conversion failed.</exception>
    Task<IReadOnlyList<JsonObject>> ConvertAsync(IReadOnlyList<JsonObject> objects, string apiVersion, CancellationToken cancellationToken);
}
