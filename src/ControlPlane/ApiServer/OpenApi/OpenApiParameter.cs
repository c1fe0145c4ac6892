namespace MiniKube.ControlPlane.ApiServer.OpenApi;

/// <summary>A parameter of a request, in its path or its query.</summary>
/// <param name="Type">The type in OpenAPI: <c>string</c>, <c>integer</c> or <c>boolean</c>.</param>
internal sealed record OpenApiParameter(string Name, string Type, string Description)
{
    public static readonly OpenApiParameter ObjectName = new("name", "string", "The object's metadata.name.");
    public static readonly OpenApiParameter Namespace = new("namespace", "string", "The namespace to act in.");

    private static readonly OpenApiParameter DryRun = new("dryRun", "string", "All checks the request, but stores nothing.");

    private static readonly OpenApiParameter Force =
        new("force", "boolean", "Lets an apply take over fields that other managers own, instead of failing with a conflict.");

    private static readonly OpenApiParameter[] OfWrite =
    [
        DryRun,
        new("fieldManager", "string", "The name under which managedFields records this client; required for an apply."),
        new("fieldValidation", "string", "What happens to unknown and repeated fields: Ignore, Warn (the default) or Strict."),
    ];

    private static readonly OpenApiParameter[] OfList =
    [
        new("allowWatchBookmarks", "boolean", "Lets a watch send BOOKMARK events, which carry a resourceVersion to resume from."),
        new("continue", "string", "Gets the next page, with the token from the previous page's metadata.continue."),
        new("fieldSelector", "string", "Only objects whose fields match, such as metadata.name=web."),
        new("labelSelector", "string", "Only objects whose labels match, such as app=web,tier!=db."),
        new("limit", "integer", "The most objects on one page. If the list of returned objects is cut short, it has a continue token."),
        new("resourceVersion", "string", "The version to read at or to watch from: unset for the newest, and 0 for any."),
        new("resourceVersionMatch", "string", "Whether the answer must be at resourceVersion (Exact) or may be newer (NotOlderThan)."),
        new("sendInitialEvents", "boolean", "Begins a watch with an ADDED event for each existing object."),
        new("timeoutSeconds", "integer", "Seconds after which the server ends the request, even an active watch."),
        new("watch", "boolean", "Keeps the response open, and sends an event each time an object is added, changed or deleted."),
    ];

    private static readonly OpenApiParameter[] OfDelete =
    [
        DryRun,
        new("gracePeriodSeconds", "integer", "Seconds that the object has to shut down; 0 deletes it at once."),
        new("orphanDependents", "boolean", "True keeps the objects that this one owns. Deprecated: use propagationPolicy."),
        new("propagationPolicy", "string", "Owned objects are kept (Orphan), deleted later (Background) or deleted first (Foreground)."),
    ];

    /// <summary>The parameters in the query of a request with this verb.</summary>
    public static OpenApiParameter[] Of(string verb) => verb switch
    {
        "create" or "update" => OfWrite,
        "patch" => [.. OfWrite, Force],
        "list" => OfList,
        "delete" => OfDelete,
        "deletecollection" => [.. OfDelete, .. OfList.Where(p => p.Name is "fieldSelector" or "labelSelector" or "limit")],
        _ => [],
    };
}
