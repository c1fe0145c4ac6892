using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.ServiceAccounts;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Controllers.ServiceAccounts;

public sealed class TokenSecretTests
{
    [Theory]
    [InlineData("""{"kubernetes.io":{"secret":{"uid":"original"}}}""", true)]
    [InlineData("""{"iss":"kubernetes/serviceaccount"}""", false)]
    [InlineData("""{"kubernetes.io":1}""", false)]
    [InlineData("not JSON", false)]
    public async Task OnlyTheTokenOfAnotherSecretIsReplaced(string claims, bool isReplaced)
    {
        await using var world = new ControllerWorld();
        var token = $"a.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}.b";
        Assert.Equal(isReplaced ? "new" : token, await FillAsync(world, token));
    }

    [Fact]
    public async Task ATokenIsRequestedOnlyForTheAccountThatTheSecretWillName()
    {
        await using var world = new ControllerWorld();
        await FillAsync(world, "");
        var request = world.Api.Writes.First(w => w.Contains("/ci/token", StringComparison.Ordinal));
        Assert.Contains(world.All<ServiceAccount>()[0].Uid, request, StringComparison.Ordinal);
    }

    private static async Task<string> FillAsync(ControllerWorld world, string token)
    {
        world.Api.OnWrite += (_, o) =>
        {
            if ((string?)o["kind"] == "TokenRequest") o["status"] = new JsonObject { ["token"] = "new" };
        };
        var metadata = new ObjectMeta { Namespace = "default", Name = "ci" };
        await world.CreateAsync(new ServiceAccount { Metadata = metadata });
        await world.CreateAsync(new Secret
        {
            Metadata = metadata with { Annotations = new Dictionary<string, string> { ["kubernetes.io/service-account.name"] = "ci" } },
            Type = TokenSecretController.SecretType,
            Data = new Dictionary<string, byte[]> { ["token"] = Encoding.ASCII.GetBytes(token) },
        });
        await world.Api.UntilAsync(() => world.All<Secret>()[0].Data!.ContainsKey("namespace"), "the filled Secret");
        return Encoding.ASCII.GetString(world.All<Secret>()[0].Data!["token"]);
    }
}
