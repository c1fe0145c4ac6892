using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;

public static class MutatingWebhookConfigurationResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<MutatingWebhookConfiguration>(),
        Strategy = new MutatingWebhookConfigurationStrategy(),
        Printer = new MutatingWebhookConfigurationTable(),
    };
}

public sealed class MutatingWebhookConfigurationStrategy : TypedStrategy<MutatingWebhookConfiguration>
{
    public override bool TracksGeneration => true;

    public override bool AllowUnconditionalUpdate => false;

    protected override void Validate(RequestContext c, MutatingWebhookConfiguration obj, FieldErrors errors)
    {
        StaticNames.Check(c, obj.Name, errors);
        WebhookRules.Check(obj.Webhooks, errors);
    }
}
