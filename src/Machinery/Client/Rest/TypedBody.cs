using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>Serializes an object with the kind and apiVersion of its resource.</summary>
internal static class TypedBody
{
    public static byte[] Serialize<T>(T obj, ResourceType type)
        where T : class, IKubeObject
    {
        var document = ApiJson.ToDocument(obj);
        document.Remove("apiVersion");
        document.Remove("kind");
        document.Insert(0, "apiVersion", type.ApiVersion);
        document.Insert(1, "kind", type.Kind);
        using var text = JsonBuffer.Of(document);
        return text.Written.ToArray();
    }
}
