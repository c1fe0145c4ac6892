using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Api;

/// <summary>Limits on request bodies, objects, patches and each user's share of the server.</summary>
public static class ApiLimits
{
    /// <summary>The body of a request. More is answered with 413.</summary>
    public const int BodyBytes = 3 * 1024 * 1024;

    /// <summary>An object as JSON, with its defaults filled in. The store may take less: etcd's own limit is 1.5 MiB.</summary>
    public const int ObjectBytes = 2 * 1024 * 1024;

    /// <summary>The name of an object of any kind. Most kinds allow less.</summary>
    public const int NameLength = 1024;

    /// <summary>A key of a map. It is compared and printed for each error below it.</summary>
    public const int KeyLength = 4096;

    /// <summary>The items of any list in an object of a built-in kind. Many rules and components compare items with each other.</summary>
    public const int ListItems = 10_000;

    /// <summary>The maximum stored size of a pod that a user writes. It leaves room for the status.</summary>
    public const int PodBytes = 1024 * 1024;

    /// <summary>The values of a pod that a user writes. They leave room for the status.</summary>
    public const int PodValues = 145_000;

    /// <summary>The size above which a kubelet leaves details out of the status of a pod.</summary>
    public const int PodStatusBytes = 256 * 1024;

    /// <summary>The maximum stored size of any object that a node writes. It leaves room for the changes of others.</summary>
    public const int NodeWriteBytes = 1400 * 1024;

    /// <summary>The values of any object that a node writes.</summary>
    public const int NodeWriteValues = 185_000;

    /// <summary>The maximum length of a list in the spec or status of an object that a node writes.</summary>
    public const int NodeWriteItems = 9000;

    /// <summary>The mirror pods of a node. It can create them in any namespace, where they take space from the tenant.</summary>
    public const int MirrorPods = 110;

    /// <summary>The volumes of a pod.</summary>
    public const int PodVolumes = 1000;

    /// <summary>The containers of a pod, of all kinds. The scheduler and every node work on each pod in one shared loop.</summary>
    public const int PodContainers = 250;

    /// <summary>The different resources, such as <c>cpu</c>, that the containers of a pod name.</summary>
    public const int PodResourceNames = 100;

    /// <summary>The keys and values of a label selector. They are compared with every object.</summary>
    public const int SelectorTerms = 2000;

    /// <summary>The number of validation errors reported for one object.</summary>
    public const int FieldErrors = 200;

    /// <summary>The characters of all warnings of an answer.</summary>
    public const int WarningText = 4096;

    /// <summary>The warnings of a webhook's response that are used, and its audit annotations.</summary>
    public const int WebhookMessages = 100;

    /// <summary>The operations of one JSON patch.</summary>
    public const int PatchOperations = 10_000;

    /// <summary>What the copy operations of one JSON patch may add to an object, in total.</summary>
    public const int PatchCopyBytes = 3 * 1024 * 1024;

    /// <summary>A body must be complete this long after its headers, plus the time that it takes at <see cref="BodyBytesPerSecond"/>.
    /// Slower ones are answered with 408.</summary>
    public static readonly TimeSpan BodyGrace = TimeSpan.FromSeconds(10);

    /// <summary>The slowest average rate of a body.</summary>
    public const int BodyBytesPerSecond = 64 * 1024;

    /// <summary>A client must take each piece of an answer in this time, or it is cut off. Streams are not answers.</summary>
    public static readonly TimeSpan AnswerGrace = TimeSpan.FromSeconds(30);

    /// <summary>The bodies of one user that are being received or worked on: four of the largest. In memory an object can be fifty times as
    /// large as its body. More is answered with 429.</summary>
    public const int UserBodyBytes = 12 * 1024 * 1024;

    /// <summary>The watches, logs, sessions and other streams that one user may have open. Argo CD watches every kind, and
    /// Crossplane's provider for AWS alone has over 2,000.</summary>
    public const int UserStreams = 20_000;

    /// <summary>The requests of all users that are being forwarded to kubelets, pods and aggregated API servers. Together with the
    /// connections of clients, they stay below the smallest open-file limit, 8192.</summary>
    public const int ForwardedRequests = 3000;

    /// <summary>The large events that the watches of one user send at the same time in another form than the cached JSON.</summary>
    public const int UserEncodings = 32;

    /// <summary>The requests of one user that are not complete, streams included. One whose body never arrives costs its client next to
    /// nothing.</summary>
    public const int UserRequests = UserStreams + 4000;

    /// <summary>The memory of one user's HTTP/2 requests, with their headers, until their responses have been sent. Clients without
    /// valid credentials count as one user. Beyond this, connections of the user are closed. Ordinary watches are counted separately.
    /// </summary>
    public const int UserOpenBytes = 64 * 1024 * 1024;

    /// <summary>One user's part of the requests that a server works on at once, in each priority level.</summary>
    public const double UserShare = 0.25;
}
