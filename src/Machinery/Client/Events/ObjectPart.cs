using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Client.Events;

/// <summary>The subject of an event that concerns only a part of an object.</summary>
/// <param name="FieldPath">For example, <c>spec.containers{web}</c>.</param>
public sealed record ObjectPart(IKubeObject Whole, string FieldPath) : IKubeObject
{
    public string? ApiVersion => Whole.ApiVersion;

    public string? Kind => Whole.Kind;

    public ObjectMeta? Metadata => Whole.Metadata;
}
