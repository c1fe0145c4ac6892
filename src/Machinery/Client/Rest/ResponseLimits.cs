using MiniKube.Machinery.Api;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>The limits on what a client reads. An aggregated API server can send any amount.</summary>
public static class ResponseLimits
{
    /// <summary>For <see cref="KubeClientOptions.MaxResponseBytes"/>.</summary>
    public static readonly Limit Bytes = new("controller-response-size", 16 * 1024 * 1024, "bytes")
    {
        IsForTenants = true,
        Amount = "16 MiB, or 256 KiB for a scale",
        Rule = "A response other than a list or a watch, as a controller reads it. If it is larger, the controller asks again later.",
        InKubernetes = "No limit.",
    };

    /// <summary>For <see cref="KubeClientOptions.MaxResponseValues"/>.</summary>
    public static readonly Limit Values = new("controller-response-values", JsonLimits.ObjectValues, "values")
    {
        IsForTenants = true,
        Rule = "The JSON values in such a response from `/apis/`: the metrics of about 7,000 pods. The controller asks again later.",
        InKubernetes = "No limit.",
    };

    internal static readonly Limit ValueBytes = new("scale-and-metrics-value-size", 32 * 1024, "bytes")
    {
        Rule = "One JSON value in a scale or in metrics, as a controller reads them. A response with a longer one is an error.",
        InKubernetes = "No limit.",
    };

    internal static readonly Limit ObjectBytes = new("listed-object-size", WatchReader.LongestObject, "bytes")
    {
        Rule = "One object in a list or a watch, as a component reads it. A larger one is skipped in a list, and ends a watch.",
        InKubernetes = "No limit for lists. A watch event has at most 16 MiB.",
    };

    internal static readonly Limit VersionBytes = new("resource-version-size", ObjectHead.LongestText, "bytes")
    {
        Rule = "The resource version and the continue token of a list, and the resource version in an object's metadata, as a component "
            + "reads them. The list fails, or the object is skipped.",
        InKubernetes = "No limit.",
    };

    internal static readonly Limit ErrorBytes = new("received-error-size", RawClient.MaxErrorBytes, "bytes")
    {
        Rule = "An error (`Status`) in a watch, as a component reads it. A larger one is not decoded, and the component lists again. "
            + "Of any error above 64 KiB, only the code, the reason and the start of the message are kept.",
        InKubernetes = "No limit below that of a watch event.",
    };

    internal static readonly Limit OwnerBytes = new("owner-references-size", ApiLimits.ObjectBytes, "bytes")
    {
        Rule = "The owner references, or the finalizers, of an aggregated object in the controller manager. An object with more is counted "
            + "and logged, but neither garbage-collected nor orphaned.",
        InKubernetes = "No limit.",
    };

    internal static readonly Limit LogMessages = new("unreadable-object-messages", 100, "messages")
    {
        Amount = "100 messages, and then one a second",
        Rule = "The log messages of one client, or for one aggregated API group, about objects that cannot be read in full. "
            + "Further ones are dropped.",
        InKubernetes = "No limit. An object that cannot be decoded makes its whole list fail.",
    };

    /// <summary>The rate for the log messages of one source about objects that cannot be read. It has a single key.</summary>
    public static KeyedRate<bool> NewLogRate(TimeProvider time) =>
        new(LogMessages, burst: (int)LogMessages.Max + 1, TimeSpan.FromSeconds(1), time);
}
