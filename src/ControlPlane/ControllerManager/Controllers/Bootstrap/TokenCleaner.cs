using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.Bootstrap;

/// <summary>Deletes bootstrap tokens that have expired.</summary>
public sealed class TokenCleaner : KeyedController
{
    private readonly ILister<Secret> _secrets;

    public TokenCleaner(ControllerContext context)
        : base(context, "token-cleaner-controller", workers: 1)
    {
        var secrets = Watch(Tokens(context));
        _secrets = secrets.Lister;
        secrets.AddHandler(s => Queue.Add(s.Key), (_, s) => Queue.Add(s.Key), s => Queue.CancelDelay(s.Key));
    }

    internal static SharedInformer<Secret> Tokens(ControllerContext context) =>
        context.Informers.For<Secret>(BootstrapToken.Namespace, "type=" + BootstrapToken.SecretType);

    protected override async Task ReconcileAsync(string key, CancellationToken cancellationToken)
    {
        if (_secrets.Get(key) is not { } secret || BootstrapToken.Of(secret) is not { Expiration: { } expiration })
            return;
        if (expiration > Now)
        {
            EnqueueAt(key, expiration);
            return;
        }
        try
        {
            await Client.Resource<Secret>().DeleteAsync(secret.Namespace, secret.Name,
                new DeleteOptions { Preconditions = new Preconditions { Uid = secret.Uid, ResourceVersion = secret.ResourceVersion } },
                cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            // Already gone.
        }
    }
}
