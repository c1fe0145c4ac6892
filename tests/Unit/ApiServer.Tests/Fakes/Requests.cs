using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.ApiServer.Tests.Fakes;

internal static class Requests
{
    public static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static UserInfo User(string name, params string[] groups) => new() { Name = name, Groups = groups };

    public static RequestContext Context(
        InMemoryObjects objects, string group, string resource, string verb = "create", string ns = "default", string name = "",
        UserInfo? user = null, string subresource = "", Action<IServiceCollection>? services = null, TimeProvider? time = null,
        bool isCancelled = false, bool isAudited = true, bool isStrict = true, IObjectWriter? writer = null)
    {
        var collection = new ServiceCollection();
        services?.Invoke(collection);
        var context = new RequestContext
        {
            User = user ?? User("alice"),
            Verb = verb,
            IsStrict = isStrict,
            Resource = objects.Resource(group, resource),
            Subresource = subresource,
            Namespace = ns,
            Name = name,
            Time = time ?? new FixedTime(Now),
            Cancellation = new CancellationToken(isCancelled),
            Objects = objects,
            Writer = writer ?? objects,
            Services = collection.BuildServiceProvider(),
        };
        if (isAudited)
            context.Features.Set(new AuditedRequest(new AuthorizationAttributes { User = user ?? User("alice"), Verb = verb },
                new AuditDecision(AuditLevel.Request, [], false)));
        return context;
    }

    /// <summary>The write that a plugin is asked about.</summary>
    public static AdmissionAttributes Write(
        InMemoryObjects objects, string resource, string? body, string group = "", string? old = null,
        AdmissionOperation operation = AdmissionOperation.Create,
        string ns = "default", string name = "", UserInfo? user = null, string subresource = "", bool isAudited = true) => new()
        {
            Context = Context(objects, group, resource, ns: ns, name: name, user: user, subresource: subresource, isAudited: isAudited),
            Operation = operation,
            Object = body is null ? null : new ApiObject(Json(body)),
            OldObject = old is null ? null : new ApiObject(Json(old)),
        };

    public static JsonObject Json(string text) => JsonNode.Parse(text, documentOptions: ApiJson.ReadingDocuments)!.AsObject();
}

internal sealed class FixedTime(DateTimeOffset now) : TimeProvider
{
    public DateTimeOffset Now { get; set; } = now;

    public override DateTimeOffset GetUtcNow() => Now;
}
