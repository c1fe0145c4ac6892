using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>In which form objects are requested, and how they are decoded.</summary>
/// <param name="Form">The kind that the server converts objects to, such as <c>PartialObjectMetadata</c>; null for the objects
/// themselves.</param>
internal sealed record ObjectFormat<T>(Func<ReadOnlySpan<byte>, T> Decode, string? Form = null)
{
    public static ObjectFormat<T> Typed { get; } = new(ApiJson.Deserialize<T>);

    /// <summary>See <see cref="ResourceClient{T}.Observing"/>.</summary>
    public Action<T?, int>? Listed { get; init; }

    /// <summary>See <see cref="ResourceClient{T}.Discarding"/>.</summary>
    public bool DiscardsItems { get; init; }

    /// <summary>See <see cref="ResourceClient{T}.KeepingUnreadable"/>.</summary>
    public Action<UnreadableObject>? KeptUnreadable { get; init; }

    public string? Accept => AcceptOf(Form);

    public string? AcceptList => AcceptOf(Form is null ? null : Form + "List");

    private static string? AcceptOf(string? form) =>
        form is null ? null : $"application/json;as={form};g=meta.k8s.io;v=v1,application/json";
}
