using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class WebhookConfigurationTests
{
    private const string Resource = "validatingwebhookconfigurations";

    private readonly InMemoryObjects _objects = new();

    [Theory]
    [InlineData("''.matches('NUMBER(TEXT){1000}')", 100)]
    [InlineData("'NUMBER' == 'TEXT'", 70_000)]
    public void The_webhooks_of_a_configuration_share_the_limits_for_expressions(string expression, int length)
    {
        expression = expression.Replace("TEXT", new string('a', length), StringComparison.Ordinal);
        var errors = new FieldErrors();
        WebhookRules.Check([Webhook(0, expression), Webhook(1, expression), Webhook(2, expression)], errors);
        Assert.StartsWith("webhooks[2].matchConditions[0].expression", Assert.Single(errors).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_webhooks_of_the_last_configuration_are_released_when_it_is_deleted()
    {
        var configurations = new WebhookConfigurations(_objects, Resource, _ => [Webhook(0, "true")], FakeWebhook.Clients(_objects));
        var webhook = await UseAndDeleteAsync(configurations);
        GC.Collect();
        Assert.False(webhook.IsAlive);
        GC.KeepAlive(configurations);
    }

    private async Task<WeakReference> UseAndDeleteAsync(WebhookConfigurations configurations)
    {
        var write = Requests.Write(_objects, "configmaps", "{}");
        _objects.With(WebhookConfigurations.Group, Resource, """{"metadata":{"name":"a"}}""");
        var webhook = new WeakReference(Assert.Single(await configurations.FindAsync(write, default)));
        _objects.Without(WebhookConfigurations.Group, Resource, "", "a");
        Assert.Empty(await configurations.FindAsync(write, default));
        return webhook;
    }

    private static ValidatingWebhook Webhook(int number, string expression) => new()
    {
        Name = $"h{number}.example.com",
        SideEffects = "None",
        AdmissionReviewVersions = ["v1"],
        ClientConfig = new() { Url = "https://example.com/" },
        MatchConditions = [new() { Name = "a", Expression = expression.Replace("NUMBER", $"{number}", StringComparison.Ordinal) }],
    };
}
