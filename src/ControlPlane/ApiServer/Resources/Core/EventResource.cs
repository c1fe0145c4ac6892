using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class EventResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Event>(),
        Strategy = new EventStrategy(),
        Printer = new EventTable(),
        TimeToLive = TimeSpan.FromHours(1),
    };
}

/// <summary>Events have few rules, since all components write them.</summary>
public sealed class EventStrategy : TypedStrategy<Event>
{
    public override bool AllowCreateOnUpdate => true;

    public override bool MayHaveDependents => false;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Fields();

    /// <summary>Clients name an event after its object, which can be a role such as <c>system:node</c>.</summary>
    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override void Validate(RequestContext c, Event obj, FieldErrors errors)
    {
        string about = obj.InvolvedObject?.Namespace ?? "";
        if (about.Length > 0 && about != obj.Namespace)
            errors.Invalid(FieldPath.Of("involvedObject", "namespace"), about, "does not match event.namespace");
        else if (about.Length == 0 && obj.Namespace is not ("default" or "kube-system"))
            errors.Invalid(FieldPath.Of("involvedObject", "namespace"), about, "does not match event.namespace");
        if (obj.EventTime is null)
            return;
        errors.Require(FieldPath.Of("reportingComponent"), obj.ReportingComponent ?? "", NameRules.QualifiedName);
        errors.RequireText(FieldPath.Of("reportingInstance"), obj.ReportingInstance);
        errors.RequireText(FieldPath.Of("action"), obj.Action);
        errors.RequireText(FieldPath.Of("reason"), obj.Reason);
    }

    private static Dictionary<string, Func<JsonElement, string>> Fields()
    {
        var fields = new Dictionary<string, Func<JsonElement, string>>(Selectable.Of(
            "involvedObject.kind", "involvedObject.namespace", "involvedObject.name", "involvedObject.uid", "involvedObject.apiVersion",
            "involvedObject.resourceVersion", "involvedObject.fieldPath", "reason", "reportingComponent", "type"), StringComparer.Ordinal);
        Func<JsonElement, string> component = Selectable.Of("source.component")["source.component"];
        // New events have no source, but the controller that reports them.
        fields["source"] = obj => component(obj) is { Length: > 0 } source ? source : fields["reportingComponent"](obj);
        return fields;
    }
}
