using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Events;

namespace MiniKube.ControlPlane.ApiServer.Resources.Events;

public static class EventResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Event>(),
        Strategy = new EventStrategy(),
        Printer = new EventTable(),
        StoredAs = EventForm.Stored,
        TimeToLive = TimeSpan.FromHours(1),
    };
}

/// <summary>Events of the newer group require a reporter, an action and a reason.</summary>
public sealed class EventStrategy : TypedStrategy<Event>
{
    private const int MaxShortText = 128;
    private const int MaxNote = 1024;

    public override bool AllowCreateOnUpdate => true;

    public override bool MayHaveDependents => false;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of(
        "regarding.kind", "regarding.namespace", "regarding.name", "regarding.uid", "regarding.apiVersion", "regarding.resourceVersion",
        "regarding.fieldPath",
        "reason", "reportingController", "type");

    protected override void Validate(RequestContext c, Event obj, FieldErrors errors)
    {
        string about = obj.Regarding?.Namespace ?? "";
        if (about.Length == 0 && obj.Namespace is not ("default" or "kube-system"))
            errors.Invalid(FieldPath.Of("involvedObject", "namespace"), about, "does not match event.namespace");
        errors.Require(FieldPath.Of("reportingController"), obj.ReportingController ?? "", NameRules.QualifiedName);
        ShortText("reportingInstance", obj.ReportingInstance, errors);
        ShortText("action", obj.Action, errors);
        ShortText("reason", obj.Reason, errors);
        Series(obj, errors);
        if (obj.Note?.Length > MaxNote)
            errors.Invalid(FieldPath.Of("note"), "", $"can have at most {MaxNote} characters");
        if (obj.Type is not ("Normal" or "Warning"))
            errors.Invalid(FieldPath.Of("type"), "", $"has invalid value: {obj.Type}");
        (string Name, object? Value)[] deprecated =
            [("firstTimestamp", obj.DeprecatedFirstTimestamp), ("lastTimestamp", obj.DeprecatedLastTimestamp),
                ("count", obj.DeprecatedCount)];
        foreach ((string name, _) in deprecated.Where(member => member.Value is not null))
            errors.Invalid(FieldPath.Of(name), "", "needs to be unset");
    }

    protected override void ValidateUpdate(RequestContext c, Event obj, Event old, FieldErrors errors)
    {
        Series(obj, errors);
        errors.SameJson(FieldPath.Of("involvedObject"), obj.Regarding, old.Regarding);
        errors.Same(FieldPath.Of("reason"), obj.Reason, old.Reason);
        errors.Same(FieldPath.Of("reportingController"), obj.ReportingController, old.ReportingController);
        errors.Same(FieldPath.Of("type"), obj.Type, old.Type);
        errors.Same(FieldPath.Of("message"), obj.Note, old.Note);
        errors.Same(FieldPath.Of("action"), obj.Action, old.Action);
        errors.Same(FieldPath.Of("reportingInstance"), obj.ReportingInstance, old.ReportingInstance);
        errors.Same(FieldPath.Of("firstTimestamp"), obj.DeprecatedFirstTimestamp?.ToString(), old.DeprecatedFirstTimestamp?.ToString());
        errors.Same(FieldPath.Of("lastTimestamp"), obj.DeprecatedLastTimestamp?.ToString(), old.DeprecatedLastTimestamp?.ToString());
        if (obj.DeprecatedCount != old.DeprecatedCount)
            errors.Invalid(FieldPath.Of("count"), obj.DeprecatedCount ?? 0, FieldErrors.Immutable);
    }

    private static void Series(Event obj, FieldErrors errors)
    {
        if (obj.Series?.Count < 2)
            errors.InvalidIfNew(FieldPath.Of("series", "count"), "", "should be at least 2");
    }

    private static void ShortText(string name, string? text, FieldErrors errors)
    {
        errors.RequireText(FieldPath.Of(name), text);
        if (text?.Length > MaxShortText)
            errors.Invalid(FieldPath.Of(name), "", $"can have at most {MaxShortText} characters");
    }
}
