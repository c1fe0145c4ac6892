using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>What authorizers and the audit policy are told about a request.</summary>
internal static class RequestAttributes
{
    /// <summary>For the stages before routing, which do not know yet whether the request is for a resource.</summary>
    public static AuthorizationAttributes Of(HttpRequest request, UserInfo user) =>
        RequestInfo.TryParse(request.Path.Value ?? "", out RequestInfo info)
            ? OfResource(request, info, user, RequestVerbs.Find(request, info) ?? request.Method.ToLowerInvariant())
            : OfPath(request, user);

    public static AuthorizationAttributes OfResource(HttpRequest request, RequestInfo info, UserInfo user, string verb)
    {
        bool collection = verb is "list" or "watch" or "deletecollection";
        return new AuthorizationAttributes
        {
            User = user,
            Verb = verb,
            IsResourceRequest = true,
            Group = info.Group,
            Version = info.Version,
            Resource = info.ResourceName,
            Subresource = info.Subresource,
            Namespace = info is { Group: "", ResourceName: "namespaces" } ? info.Name : info.Namespace,
            Name = info.Name.Length > 0 ? info.Name : verb is "list" or "watch" ? SelectedName(request) : "",
            Path = request.Path.Value ?? "",
            FieldSelector = collection ? ListQuery.Text(request.Query, "fieldSelector") : null,
            LabelSelector = collection ? ListQuery.Text(request.Query, "labelSelector") : null,
        };
    }

    public static AuthorizationAttributes OfPath(HttpRequest request, UserInfo user) =>
        new() { User = user, Verb = request.Method.ToLowerInvariant(), Path = request.Path.Value ?? "" };

    /// <summary>A list or watch that selects one name is authorized like a request for that name.</summary>
    private static string SelectedName(HttpRequest request) =>
        FieldSelector.RequiredValue(ListQuery.Text(request.Query, "fieldSelector"), "metadata.name") ?? "";
}
