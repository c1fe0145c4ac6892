using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Maintains managedFields according to the rules of server-side apply.</summary>
public sealed class FieldTracking(TimeProvider time)
{
    private static readonly FieldSet StatusOnly = FieldSet.FromJson(JsonNode.Parse("""{"f:status":{}}"""));
    private static readonly FieldSet SpecOnly = FieldSet.FromJson(JsonNode.Parse("""{"f:spec":{}}"""));
    private static readonly FieldSet SpecAndStatus = SpecOnly.Union(StatusOnly);
    private static readonly FieldSet SpecAndMetadata = FieldSet.FromJson(JsonNode.Parse("""{"f:metadata":{},"f:spec":{}}"""));

    /// <summary>Whether the writer may replace managedFields, or cause them to be dropped. A stolen node could otherwise fill an object up
    /// to its size limit, or choose which fields another manager's next apply removes.</summary>
    public static bool MayResetOwners(RequestContext c) =>
        !c.HasGuards || (!NodeIdentity.IsNode(c.User) && c.User.Name != NodeIdentity.LocalProvisioner);

    /// <summary>The managedFields of an object that a write other than apply has made.</summary>
    /// <param name="old">Null on create.</param>
    public JsonArray Owners(RequestContext c, ApiObject obj, ApiObject? old) =>
        FieldManager.AfterUpdate(old?.Document ?? ZeroValues.Empty(c.Resource.Schema), obj.Document,
            Write(c) with { KeepsSpec = old is not null && obj.HasSameBody(old) });

    /// <summary>Describes the write of a request for field ownership.</summary>
    public FieldWrite Write(RequestContext c) => new()
    {
        Schema = c.Resource.Schema,
        Manager = FieldManagerNames.From(c.FieldManager, c.UserAgent),
        ApiVersion = c.Resource.GroupVersion,
        Subresource = c.Subresource,
        IgnoresSentOwners = !MayResetOwners(c),
        Now = time.GetUtcNow(),
        ResetFields = c.Subresource switch
        {
            "" when !c.Resource.Strategy.SpecHasOwners => SpecAndStatus,
            "" or "scale" => c.Resource.Subresource("status") is null ? null : StatusOnly,
            // By repeating a label, the writer would become one of its owners, and others could no longer remove it with an apply.
            "status" when c.IsApply && (c.Resource.StatusKeepsMetadata || (c.HasGuards && NodeIdentity.IsNode(c.User))) => SpecAndMetadata,
            "status" => SpecOnly,
            _ => null,
        },
    };
}
