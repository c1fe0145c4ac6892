using Microsoft.Extensions.Hosting;
using MiniKube.Addons.Dns;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Options;

var flags = FlagBinder.Bind<DnsOptions>("mk-dns", args, "MK_DNS");
if (flags.Options is not { } options) return flags.Report();

var builder = Host.CreateEmptyApplicationBuilder(settings: null);
builder.Services.AddDns(options);
return await builder.RunAsProcessAsync("mk-dns", options.Logging);
