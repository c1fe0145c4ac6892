using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Writes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Protections.Writes;

public sealed class NamespaceSizeLimitTests
{
    private const string Controller = "system:kube-controller-manager";

    [Theory]
    [InlineData("tenant", "", 0, 63, false)]
    [InlineData("tenant", "", 0, 65, true)]
    [InlineData("tenant", "", 200, 200, false)]
    [InlineData("tenant", "", 200, 201, true)]
    [InlineData("tenant", "status", 1, 65, true)]
    [InlineData("tenant", "binding", 200, 201, false)]
    [InlineData(Controller, "status", 200, 201, false)]
    [InlineData(Controller, "", 0, 127, false)]
    [InlineData(Controller, "", 0, 129, true)]
    [InlineData("tenant", "", 0, 1400, false, true)]
    [InlineData("tenant", "", 0, 1500, true, true)]
    public void Objects_cannot_grow_beyond_the_limit(string user, string subresource, int oldKiB, int kiB, bool refused, bool data = false)
    {
        var usual = Strategies.Context(data ? StoredObjects.ConfigMaps : PodResource.Descriptor);
        var limited = InLimitedNamespace(usual, user, subresource);

        WriterLimits.Check(usual, Sized(kiB), null);
        var error = (StatusException?)Record.Exception(() => WriterLimits.Check(limited, Sized(kiB), oldKiB > 0 ? Sized(oldKiB) : null));

        Assert.Equal(refused ? 413 : null, error?.Code);
        if (refused) Assert.Contains("mk.dev/max-object-size", error!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(127, 255, false)]
    [InlineData(129, 1, true)]
    [InlineData(1, 384, true)]
    public void A_mutated_write_has_room_for_the_status_that_a_kubelet_can_report(int otherKiB, int statusKiB, bool refused)
    {
        var context = InLimitedNamespace(Strategies.Context(PodResource.Descriptor), Controller, "status");
        context.IsMutated = true;
        var pod = Sized(otherKiB);
        pod.Edit()["status"] = new JsonObject { ["message"] = new string('x', statusKiB * 1024) };

        var error = (StatusException?)Record.Exception(() => WriterLimits.Check(context, pod, Sized(1)));

        Assert.Equal(refused ? 413 : null, error?.Code);
    }

    [Theory]
    [InlineData("64Ki", 0)]
    [InlineData("64", 1)]
    [InlineData("1e99", 1)]
    [InlineData("64KB", 1)]
    [InlineData("", 1)]
    public void Invalid_limits_are_refused(string size, int errors) => Assert.Equal(
        errors, NamespaceResource.Descriptor.Strategy.Validate(Strategies.Context(NamespaceResource.Descriptor), Limited(size)).Count());

    private static RequestContext InLimitedNamespace(RequestContext usual, string user, string subresource) => new()
    {
        User = usual.User with { Name = user },
        Verb = "update",
        Resource = usual.Resource,
        Subresource = subresource,
        Time = usual.Time,
        Objects = usual.Objects,
        Writer = usual.Writer,
        Services = usual.Services,
        AdmittedNamespace = Limited("64Ki").As<Namespace>(),
    };

    private static ApiObject Limited(string size) => With("annotations", new JsonObject { ["mk.dev/max-object-size"] = size });

    private static ApiObject Sized(int kiB) =>
        With("managedFields", new JsonArray(new JsonObject { ["manager"] = new string('x', kiB * 1024) }));

    private static ApiObject With(string member, JsonNode value) =>
        new(new JsonObject { ["metadata"] = new JsonObject { [member] = value } });
}
