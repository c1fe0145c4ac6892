using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class PodTemplateResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<PodTemplate>(),
        Strategy = new PodTemplateStrategy(),
        Printer = new PodTemplateTable(),
    };
}

public sealed class PodTemplateStrategy : DefaultingStrategy<PodTemplate>
{
    public override bool TracksGeneration => true;

    public override IReadOnlyList<GatedField> GatedFields => GatedPodFields.OfPodTemplate;

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) =>
        PodWarnings.Of(obj.As<PodTemplate>().Template, FieldPath.Root);

    protected override PodTemplate Default(PodTemplate obj)
    {
        PodTemplateSpec? template = PodDefaults.OfTemplate(obj.Template);
        return ReferenceEquals(template, obj.Template) ? obj : obj with { Template = template };
    }

    protected override void Validate(RequestContext c, PodTemplate obj, FieldErrors errors) =>
        PodSpecRules.Template(obj.Template ?? new PodTemplateSpec(), FieldPath.Of("template"), errors);
}
