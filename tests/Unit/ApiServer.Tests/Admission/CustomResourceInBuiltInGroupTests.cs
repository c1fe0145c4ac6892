using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.CustomResources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class CustomResourceInBuiltInGroupTests
{
    private const string Group = "admissionregistration.k8s.io";

    private static readonly FixedAuthorizer Nobody = new(AuthorizationDecision.NoOpinion());

    private readonly InMemoryObjects _objects = new();

    [Theory]
    [InlineData(Group)]
    [InlineData("authentication.k8s.io")]
    [InlineData("authorization.k8s.io")]
    public async Task Policies_apply(string group)
    {
        _objects.With(Group, "validatingadmissionpolicies", """
            {"metadata":{"name":"p"},"spec":{"validations":[{"expression":"false"}],
             "matchConstraints":{"resourceRules":[{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],"resources":["*"]}]}}}
            """);
        _objects.With(Group, "validatingadmissionpolicybindings",
            """{"metadata":{"name":"b"},"spec":{"policyName":"p","validationActions":["Deny"]}}""");
        var plugin = new ValidatingPolicies(_objects, Nobody, new ServedResources(null!, ResourceTable.All));
        Assert.Equal(422, (await Assert.ThrowsAsync<StatusException>(() => plugin.ValidateAsync(Write(group), default).AsTask())).Code);
    }

    [Fact]
    public async Task Webhooks_apply()
    {
        const string Resource = "validatingwebhookconfigurations";
        _objects.With(Group, Resource, """{"metadata":{"name":"a"}}""");
        var webhook = new ValidatingWebhook
        {
            Name = "a.example.com",
            ClientConfig = new AdmissionClientConfig { Url = "https://example.com" },
            AdmissionReviewVersions = ["v1"],
        };
        var configurations = new WebhookConfigurations(_objects, Resource, _ => [webhook], FakeWebhook.Clients(_objects));
        Assert.Single(await configurations.FindAsync(Write(Group), default));
    }

    [Fact]
    public async Task Its_rules_are_not_those_of_a_role()
    {
        var write = Write("rbac.authorization.k8s.io");
        var mutated = write.Object!.Copy().Edit();
        mutated["rules"] = "changed";
        ObjectChange.Set(write, new ApiObject(mutated), write.Resource.Schema);
        var plugin = new RbacEscalation(new RbacAuthorizer(_objects), Nobody);
        Assert.Null(await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask()));
    }

    private AdmissionAttributes Write(string group)
    {
        var definition = ApiJson.Deserialize<CustomResourceDefinition>(System.Text.Encoding.UTF8.GetBytes($$"""
            {"metadata":{"name":"things.{{group}}"},"status":{"acceptedNames":{"plural":"things","kind":"Thing"} },
             "spec":{"group":"{{group}}","scope":"Cluster","names":{"plural":"things","kind":"Thing"},
              "versions":[{"name":"v1","served":true,"storage":true}]} }
            """));
        var schema = ApiJson.Deserialize<JSONSchemaProps>("""{"type":"object","properties":{"rules":{"type":"string"}}}"""u8.ToArray());
        return new()
        {
            Context = new()
            {
                User = Requests.User("system:kube-controller-manager"),
                Verb = "create",
                Resource = CustomResourceDescriptors.Of(definition, _ => schema, FakeWebhook.Clients(_objects)).Single(),
                Namespace = "",
                Time = TimeProvider.System,
                Objects = _objects,
                Writer = _objects,
                Services = new ServiceCollection().BuildServiceProvider(),
            },
            Operation = AdmissionOperation.Create,
            Object = new ApiObject(Requests.Json($$"""{"apiVersion":"{{group}}/v1","kind":"Thing","metadata":{"name":"a"} }""")),
        };
    }
}
